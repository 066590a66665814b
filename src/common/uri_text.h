#pragma once

#include <arpa/inet.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <optional>
#include <string>
#include <string_view>

// Helpers for the text of URIs and of the addresses in them.

namespace aerolith {

/// Removes the text up to and including the first `separator` from `rest`, and returns it without the separator. Takes
/// all of `rest` if it has none.
inline std::string_view take_before(std::string_view& rest, std::string_view separator) {
    const std::string_view part = rest.substr(0, rest.find(separator));
    rest.remove_prefix(std::min(rest.size(), part.size() + separator.size()));
    return part;
}

/// Returns `text` with each byte other than a letter, a digit or one of `kept` written as `escape` and two hex digits.
inline std::string percent_encoded(std::string_view text, char escape = '%',
                                   std::string_view kept = "-_.~") {
    constexpr std::string_view kDigits = "0123456789ABCDEF";
    std::string result;
    for (const char c : text) {
        const auto byte = static_cast<unsigned char>(c);
        if ((byte < 128 && std::isalnum(byte)) || kept.find(c) != kept.npos)
            result += c;
        else
            result += {escape, kDigits[byte >> 4], kDigits[byte & 15]};
    }
    return result;
}

/// Replaces each "%XX" by its byte. Returns nullopt if a percent sign is not followed by two hexadecimal digits.
inline std::optional<std::string> percent_decoded(std::string_view text) {
    std::string decoded;
    for (std::size_t at = 0; at < text.size(); ++at) {
        auto byte = static_cast<unsigned char>(text[at]);
        if (byte == '%') {
            const char* digits = text.data() + at + 1;
            at += 2;
            if (at >= text.size() ||
                std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2)
                return std::nullopt;
        }
        decoded += static_cast<char>(byte);
    }
    return decoded;
}

/// Returns the 4 bytes of an IPv4 address or the 16 of an IPv6 address, and an empty string for any other text.
inline std::string ip_address_bytes(const std::string& text) {
    char bytes[16];
    if (inet_pton(AF_INET, text.c_str(), bytes) == 1) return {bytes, 4};
    if (inet_pton(AF_INET6, text.c_str(), bytes) == 1) return {bytes, 16};
    return {};
}

}  // namespace aerolith
