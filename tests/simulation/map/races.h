#pragma once

namespace sim::map {

// Plays orders of events that are too rare for random runs, with one member whose calls the
// scenario answers. Throws a Violation.
void play_races();

}  // namespace sim::map
