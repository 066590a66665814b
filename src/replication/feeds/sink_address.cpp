#include "replication/feeds/sink_address.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

#include "common/uri_text.h"

namespace aerolith {
namespace {

Error invalid_sink(std::string_view reason) {
    return error(SqlState::kInvalidParameterValue, "invalid changefeed sink: {}", reason);
}

Result<std::string> decode_sink_parameter(std::string_view text) {
    std::string decoded;
    for (std::size_t i = 0; i < text.size(); ++i) {
        auto byte = static_cast<unsigned char>(text[i]);
        if (byte == '%') {
            const char* digits = text.data() + i + 1;
            i += 2;
            if (i >= text.size() || std::from_chars(digits, digits + 2, byte, 16).ptr != digits + 2)
                return invalid_sink("a parameter has a malformed percent escape");
        }
        if (byte < ' ') return invalid_sink("a parameter contains a control character");
        decoded += static_cast<char>(byte);
    }
    return decoded;
}

}  // namespace

Result<SinkAddress> SinkAddress::parse(std::string_view uri) {
    constexpr std::string_view kSchemes[] = {"kafka", "http", "https", "file", "s3"};
    SinkAddress address;
    address.scheme = take_before(uri, "://");
    address.location = take_before(uri, address.is_webhook() ? "#" : "?");
    const bool is_file = address.scheme == "file";
    if (std::ranges::count(kSchemes, address.scheme) == 0 || address.location.empty() ||
        address.location.starts_with('/') != is_file)
        return invalid_sink("the URI has an unknown form")
            .hint("Use kafka://host:port, https://host/path, file:///path or s3://bucket/prefix.");
    if (!is_file && !address.is_webhook() && address.location.find('@') != std::string::npos)
        return invalid_sink("only a webhook can have credentials before its host");
    while (!uri.empty()) {
        std::string_view value = take_before(uri, "&");
        const std::string name(take_before(value, "="));
        address.parameters[name] = TRY(decode_sink_parameter(value));
    }
    return address;
}

std::string SinkAddress::shown() const {
    if (!is_webhook()) return url();
    const std::string authority = location.substr(0, location.find_first_of("/?"));
    return scheme + "://" + authority.substr(authority.rfind('@') + 1);
}

Status SinkAddress::check_parameters(std::span<const std::string_view> known) const {
    // An unknown name can be a piece of a password that contains an ampersand.
    for (const auto& [name, value] : parameters)
        if (std::ranges::count(known, name) == 0)
            return invalid_sink("the URI has an unknown parameter")
                .hint(known.empty()
                          ? "This sink has no parameters."
                          : fmt::format("The parameters are {}.", fmt::join(known, ", ")));
    return {};
}

}  // namespace aerolith
