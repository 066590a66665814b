#include "wire/auth/radius_packet.h"

#include "common/bytes.h"
#include "security/hash.h"
#include "security/md5.h"
#include "security/secure_random.h"

namespace aerolith {
namespace {

// A packet is a code, an identifier, a length (u16), an authenticator, and attributes of type, length and value.
constexpr std::size_t kAuthenticatorOffset = 4, kMd5Bytes = 16, kRadiusHeaderBytes = 20;
constexpr char kAccessRequest = 1, kAccessAccept = 2, kAccessReject = 3, kAccessChallenge = 11;
constexpr char kUserName = 1, kUserPassword = 2, kServiceType = 6, kNasIdentifier = 32,
               kMessageAuthenticator = 80;
constexpr std::string_view kAuthenticateOnly("\0\0\0\x08", 4);

void append_attribute(std::string& out, char type, std::string_view value) {
    out.append({type, static_cast<char>(value.size() + 2)}).append(value);
}

/// Implements RFC 2865, section 5.2.
std::string hide_password(std::string_view secret, std::string_view authenticator,
                          std::string_view password) {
    std::string hidden(password);
    hidden.resize((password.size() + kMd5Bytes - 1) / kMd5Bytes * kMd5Bytes);
    std::string_view previous = authenticator;
    for (std::size_t at = 0; at < hidden.size(); at += kMd5Bytes) {
        const std::string pad = md5_hash(std::string(secret).append(previous));
        for (std::size_t i = 0; i < kMd5Bytes; ++i)
            hidden[at + i] = static_cast<char>(hidden[at + i] ^ pad[i]);
        previous = std::string_view(hidden).substr(at, kMd5Bytes);
    }
    return hidden;
}

}  // namespace

std::string radius_access_request(std::string_view secret, std::string_view nas_identifier,
                                  std::string_view user, std::string_view password) {
    const std::string authenticator = secure_random_bytes(kMd5Bytes);
    std::string attributes;
    append_attribute(attributes, kMessageAuthenticator, std::string(kMd5Bytes, '\0'));
    append_attribute(attributes, kServiceType, kAuthenticateOnly);
    append_attribute(attributes, kUserName, user);
    append_attribute(attributes, kNasIdentifier, nas_identifier);
    append_attribute(attributes, kUserPassword, hide_password(secret, authenticator, password));
    std::string packet = kAccessRequest + secure_random_bytes(1);
    append_big(packet, static_cast<std::uint16_t>(kRadiusHeaderBytes + attributes.size()));
    packet += authenticator + attributes;
    const std::string signature = hmac_md5(secret, packet);
    packet.replace(kRadiusHeaderBytes + 2, kMd5Bytes, signature);
    return packet;
}

RadiusVerdict radius_verdict(std::string_view secret, std::string_view request,
                             std::string_view response) {
    if (response.size() < kRadiusHeaderBytes || response[1] != request[1])
        return RadiusVerdict::kInvalid;
    const std::size_t length = load_big<std::uint16_t>(response.data() + 2);
    if (length < kRadiusHeaderBytes || length > response.size()) return RadiusVerdict::kInvalid;
    // Both hashes cover the response with the authenticator of the request.
    std::string covered(response.substr(0, length));
    covered.replace(kAuthenticatorOffset, kMd5Bytes,
                    request.substr(kAuthenticatorOffset, kMd5Bytes));
    if (!equal_secrets(md5_hash(covered + std::string(secret)),
                       response.substr(kAuthenticatorOffset, kMd5Bytes)))
        return RadiusVerdict::kInvalid;

    std::string_view signature;
    for (std::size_t at = kRadiusHeaderBytes, size = 0; at < length; at += size) {
        size = at + 1 < length ? static_cast<unsigned char>(response[at + 1]) : 0;
        if (size < 2 || at + size > length) return RadiusVerdict::kInvalid;
        if (response[at] != kMessageAuthenticator) continue;
        if (size != kMd5Bytes + 2 || !signature.empty()) return RadiusVerdict::kInvalid;
        signature = response.substr(at + 2, kMd5Bytes);
        covered.replace(at + 2, kMd5Bytes, kMd5Bytes, '\0');
    }
    if (!signature.empty() && !equal_secrets(hmac_md5(secret, covered), signature))
        return RadiusVerdict::kInvalid;
    if (response[0] == kAccessAccept)
        return signature.empty() ? RadiusVerdict::kUnsignedAccept : RadiusVerdict::kAccept;
    return response[0] == kAccessReject || response[0] == kAccessChallenge
               ? RadiusVerdict::kReject
               : RadiusVerdict::kInvalid;
}

}  // namespace aerolith
