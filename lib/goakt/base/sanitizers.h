#pragma once

// GOAKT_ASAN and GOAKT_TSAN are 1 if this file is compiled with AddressSanitizer or
// ThreadSanitizer, and 0 otherwise. g++ and clang report that in different ways.

#if defined(__has_feature)
#define GOAKT_HAS_FEATURE(name) __has_feature(name)
#else
#define GOAKT_HAS_FEATURE(name) 0
#endif

#if defined(__SANITIZE_ADDRESS__) || GOAKT_HAS_FEATURE(address_sanitizer)
#define GOAKT_ASAN 1
#else
#define GOAKT_ASAN 0
#endif

#if defined(__SANITIZE_THREAD__) || GOAKT_HAS_FEATURE(thread_sanitizer)
#define GOAKT_TSAN 1
#else
#define GOAKT_TSAN 0
#endif
