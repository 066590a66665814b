#pragma once

#include <cstdint>
#include <string>
#include <string_view>

// The RADIUS packets of a password check (RFC 2865), with Message-Authenticator (RFC 3579, section 3.2).
namespace aerolith {

inline constexpr std::size_t kMaxRadiusPasswordBytes = 128, kMaxRadiusAttributeBytes = 253;

/// Returns an Access-Request with a random identifier and authenticator.
/// REQUIRES: no argument is empty, and the lengths are within the limits above.
std::string radius_access_request(std::string_view secret, std::string_view nas_identifier,
                                  std::string_view user, std::string_view password);

enum class RadiusVerdict : std::uint8_t {
    kInvalid,  ///< malformed, forged, or the response to another request
    kAccept,
    kUnsignedAccept,  ///< lacks Message-Authenticator, so an MD5 collision can forge it (CVE-2024-3596)
    kReject           ///< also an Access-Challenge, which the client could not answer
};
RadiusVerdict radius_verdict(std::string_view secret, std::string_view request,
                             std::string_view response);

}  // namespace aerolith
