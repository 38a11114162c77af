#include "goakt/run_node.h"

int main(int argc, char** argv) {
  return goakt::run_node(argc, argv);
}
