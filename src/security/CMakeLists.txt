aerolith_library(security DEPENDS aerolith_runtime OpenSSL::SSL OpenSSL::Crypto ICU::uc pkg_sodium ${CMAKE_DL_LIBS})
