#include "functions/families.h"
#include "functions/spec.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

constexpr std::size_t kVendor = 3;
constexpr std::string_view kMiddle = "\xFF\xFE";

/// Keeps the manufacturer prefix (the first three bytes) and zeroes the rest.
void vendor(std::string_view value, std::string& out) {
    out += value.substr(0, kVendor);
    out.append(value.size() - kVendor, '\0');
}

void invert_octets(std::string_view value, std::string& out) {
    for (char c : value) out += static_cast<char>(~c);
}
void and_octets(std::string_view left, std::string_view right, std::string& out) {
    for (std::size_t i = 0; i < left.size(); ++i) out += static_cast<char>(left[i] & right[i]);
}
void or_octets(std::string_view left, std::string_view right, std::string& out) {
    for (std::size_t i = 0; i < left.size(); ++i) out += static_cast<char>(left[i] | right[i]);
}

void to_eight_octets(std::string_view value, std::string& out) {
    out += value.substr(0, kVendor);
    out += kMiddle;
    out += value.substr(kVendor);
}
Status to_six_octets(std::string_view value, std::string& out) {
    if (value.substr(kVendor, kMiddle.size()) != kMiddle) {
        return Error(SqlState::kNumericValueOutOfRange,
                     "macaddr8 data out of range to convert to macaddr")
            .hint(
                "Only addresses that have FF and FE as values in the 4th and 5th bytes from the "
                "left, for example xx:xx:xx:ff:fe:xx:xx:xx, are eligible to be converted from "
                "macaddr8 to macaddr.");
    }
    out += value.substr(0, kVendor);
    out += value.substr(kVendor + kMiddle.size());
    return {};
}

void as_local_identifier(std::string_view value, std::string& out) {
    constexpr char kLocal = 0x02;
    out += value;
    out.front() = static_cast<char>(out.front() | kLocal);
}

constexpr FunctionSpec kMacFunctions[] = {
    function(753, "trunc(macaddr) -> macaddr", vectorise<vendor>,
             "Keeps the manufacturer prefix of a MAC address and sets the remaining bytes to zero.",
             {"SELECT trunc('12:34:56:78:90:ab'::macaddr)", "12:34:56:00:00:00"}),
    function(4112, "trunc(macaddr8) -> macaddr8", vectorise<vendor>,
             "Keeps the manufacturer prefix of a MAC address and sets the remaining bytes to zero.",
             {"SELECT trunc('12:34:56:78:90:ab:cd:ef'::macaddr8)", "12:34:56:00:00:00:00:00"}),
    function(4125, "macaddr8_set7bit(macaddr8) -> macaddr8", vectorise<as_local_identifier>,
             "Sets the seventh bit of a MAC address, producing the modified EUI-64 form used in "
             "IPv6 addresses.",
             {"SELECT macaddr8_set7bit('00:34:56:ab:cd:ef')", "02:34:56:ff:fe:ab:cd:ef"}),
    internal(4123, "macaddr8(macaddr) -> macaddr8", vectorise<to_eight_octets>),
    internal(4124, "macaddr(macaddr8) -> macaddr", vectorise<to_six_octets>),
    internal(3144, "macaddr_not(macaddr) -> macaddr", vectorise<invert_octets>),
    internal(3145, "macaddr_and(macaddr, macaddr) -> macaddr", vectorise<and_octets>),
    internal(3146, "macaddr_or(macaddr, macaddr) -> macaddr", vectorise<or_octets>),
    internal(4120, "macaddr8_not(macaddr8) -> macaddr8", vectorise<invert_octets>),
    internal(4121, "macaddr8_and(macaddr8, macaddr8) -> macaddr8", vectorise<and_octets>),
    internal(4122, "macaddr8_or(macaddr8, macaddr8) -> macaddr8", vectorise<or_octets>),
};

}  // namespace

std::span<const FunctionSpec> mac_functions() {
    return kMacFunctions;
}

}  // namespace aerolith
