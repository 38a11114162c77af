#pragma once

#include <dlfcn.h>

// The function of the C library that libc.cc hides.
#define REAL(name)                                               \
  ([] {                                                          \
    static constinit void* address = nullptr;                    \
    if (address == nullptr) address = ::dlsym(RTLD_NEXT, #name); \
    return reinterpret_cast<decltype(&::name)>(address);         \
  }())
