#pragma once

// Throws an exception whose text ends with the number of the line that throws it.
void throw_own_line();
