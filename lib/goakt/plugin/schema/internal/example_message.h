#pragma once

namespace google::protobuf {
class Message;
}

namespace goakt::schema {

// Makes an empty message a valid example of its type: sets its required fields, and the first
// member of each oneof, to their defaults. A field with the label `optional` is a oneof, too.
void fill_example(google::protobuf::Message& message);

}  // namespace goakt::schema
