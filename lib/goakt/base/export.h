#pragma once

// Marks the classes and functions of the installed headers that libgoakt.so exports. Whatever has
// neither this macro nor the next is hidden (-fvisibility=hidden).
#define GOAKT_API __attribute__((visibility("default")))

// Marks what is exported only for goaktd, the test kit and the tests of this repository. It is
// declared in headers that are not installed, and can change in any release.
#define GOAKT_INTERNAL_API GOAKT_API

#define GOAKT_LIKELY(x) __builtin_expect(!!(x), 1)
#define GOAKT_UNLIKELY(x) __builtin_expect(!!(x), 0)
