aerolith_package(jwt HEADER jwt/algorithm.hpp)
aerolith_library(api DEPENDS aerolith_wire aerolith_session pkg_curl pkg_jwt
  PCH catalog)
