#include "features/audit/audit_classes.h"

#include "common/name_list.h"
#include "session/settings/settings.h"

namespace aerolith {
namespace {

constexpr std::string_view kAuditClassNames[] = {"READ", "WRITE",    "FUNCTION", "ROLE",   "DDL",
                                                 "MISC", "MISC_SET", "LOGIN",    "DENIAL", "AUDIT"};

std::optional<unsigned> audit_class_bits(std::string_view word) {
    constexpr auto kSelectable = static_cast<unsigned>(AuditClass::kDenial);
    if (same_setting_word(word, "none")) return 0;
    if (same_setting_word(word, "all")) return (1u << kSelectable) - 1;
    const unsigned implied = same_setting_word(word, "misc") ? *audit_class_bits("misc_set") : 0;
    for (unsigned bit = 0; bit < kSelectable; ++bit)
        if (same_setting_word(word, kAuditClassNames[bit])) return 1u << bit | implied;
    return std::nullopt;
}

}  // namespace

std::string_view audit_class_name(AuditClass kind) {
    return kAuditClassNames[static_cast<std::size_t>(kind)];
}

Result<AuditClasses> AuditClasses::parse(std::string_view list) {
    AuditClasses classes;
    for (const std::string_view word : split_names(list)) {
        const bool subtracts = word.starts_with('-');
        const std::optional<unsigned> bits = audit_class_bits(word.substr(subtracts ? 1 : 0));
        if (!bits)
            return error(SqlState::kInvalidParameterValue,
                         "invalid value for parameter \"pgaudit.log\": \"{}\"", list)
                .detail(fmt::format("Unrecognized key word: \"{}\".", word));
        classes.bits_ = subtracts ? classes.bits_ & ~*bits : classes.bits_ | *bits;
    }
    return classes;
}

}  // namespace aerolith
