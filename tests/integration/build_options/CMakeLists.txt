# One plugin, built with each option that makes it incompatible with a plain goaktd.
function(plugin_with_option name option)
  goakt_add_plugin(NAME ${name} SOURCES plugin.cc)
  target_compile_options(${name} PRIVATE -O0 ${option})
  target_link_options(${name} PRIVATE ${option})
  set_target_properties(${name} PROPERTIES DISABLE_PRECOMPILE_HEADERS ON)
  add_dependencies(test_plugins ${name})
endfunction()

if(NOT GOAKT_SANITIZE)
  plugin_with_option(debug_mode_plugin -D_GLIBCXX_DEBUG)
  plugin_with_option(old_abi_plugin -D_GLIBCXX_USE_CXX11_ABI=0)
  plugin_with_option(asan_plugin -fsanitize=address)
endif()
