# Two versions of one application. Each knows only its own protobuf types.
foreach(version 1 2)
  goakt_add_plugin(NAME shop_v${version} SOURCES plugin.cc PROTOS v${version}/shop.proto)
  target_compile_definitions(shop_v${version} PRIVATE SHOP_VERSION=${version})
endforeach()
goakt_add_plugin(NAME shop_careless SOURCES careless/plugin.cc PROTOS careless/shop.proto)
