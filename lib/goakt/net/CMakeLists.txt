find_package(zstd CONFIG REQUIRED)
pkg_check_modules(brotli REQUIRED libbrotlienc libbrotlidec)

# Only the adapters use NATS, so it is linked with them. goaktctl links only the first unit,
# which does not need libcurl.
goakt_component(NAME net EXCEPT nats
                UNITS "host_names|endpoint|http/client/address|http/client/message"
                      "http/client/client|http/client/curl_request|etcd"
                DEPENDS base
                EXTERNAL Boost::headers CURL::libcurl fmt::fmt OpenSSL::SSL ZLIB::ZLIB zstd::libzstd_shared
                         brotlienc brotlidec)
# Beast's parser includes headers of Asio, whose symbols must not be exported.
target_compile_definitions(goakt_net PRIVATE BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_DISABLE_VISIBILITY)
