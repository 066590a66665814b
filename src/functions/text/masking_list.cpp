// Functions for column masks. They accept every string, because an error would reveal something about it.
#include "functions/families.h"
#include "functions/spec.h"
#include "functions/text/masking.h"
#include "functions/vectorise.h"

namespace aerolith {
namespace {

/// Has a fixed length, to hide that of the value.
constexpr std::string_view kMaskFiller = "****";

Status reject_mask_call(EvalContext&, std::span<const Vector>, std::size_t, Vector&) {
    return Error(SqlState::kFeatureNotSupported,
                 "aerolith.mask() can only be the USING expression of a policy");
}

Status pass_masked_value(EvalContext&, std::span<const Vector> arguments, std::size_t,
                         Vector& out) {
    out = arguments[0];
    return {};
}

void mask_middle(std::string_view text, std::int32_t prefix, std::int32_t suffix,
                 std::string& out) {
    const auto is_inside_character = [&](std::size_t at) {
        return at < text.size() && (text[at] & 0xc0) == 0x80;
    };
    std::size_t begin = 0, end = text.size();
    while (prefix > 0 && begin < end) prefix -= !is_inside_character(++begin);
    while (suffix > 0 && begin < end) suffix -= !is_inside_character(--end);
    if (begin == end)
        out += kMaskFiller;
    else
        out.append(text.substr(0, begin)).append(kMaskFiller).append(text.substr(end));
}

void mask_mailbox(std::string_view address, std::string& out) {
    const std::size_t at = address.rfind('@');
    mask_middle(address.substr(0, at), at == address.npos ? 0 : 1, 0, out);
    if (at != address.npos) out += address.substr(at);
}

void mask_leading_digits(std::string_view text, std::int32_t kept, std::string& out) {
    const auto is_digit = [](char c) { return c >= '0' && c <= '9'; };
    std::int64_t hidden = std::ranges::count_if(text, is_digit);
    if (hidden > kept) hidden -= kept;
    for (const char c : text) out += is_digit(c) && hidden-- > 0 ? '*' : c;
}

constexpr FunctionSpec kMaskingFunctions[] = {
    on_null(stable(
        internal(kMaskFunction, "aerolith.mask(\"any\", \"any\") -> boolean", reject_mask_call,
                 "In the USING clause of a policy, replaces a column with the given value."))),
    function(15761, "aerolith.mask_partial(text, integer, integer) -> text", vectorise<mask_middle>,
             "Hides a string except for the given numbers of leading and trailing characters.",
             {"SELECT aerolith.mask_partial('DE8937040044', 2, 3)", "DE****044"}),
    function(15762, "aerolith.mask_email(text) -> text", vectorise<mask_mailbox>,
             "Hides an email address except for its first character and its domain.",
             {"SELECT aerolith.mask_email('ada@example.com')", "a****@example.com"}),
    function(15763, "aerolith.mask_digits(text, integer) -> text", vectorise<mask_leading_digits>,
             "Hides the digits of a string except for the given number of trailing ones.",
             {"SELECT aerolith.mask_digits('555-12-3456', 4)", "***-**-3456"}),
    internal(kMaskedValueFunction, "aerolith_masked(anyelement, text) -> anyelement",
             pass_masked_value),
};

}  // namespace

std::span<const FunctionSpec> masking_functions() {
    return kMaskingFunctions;
}

}  // namespace aerolith
