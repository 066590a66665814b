#include "functions/misc/acl_item.h"

namespace aerolith {
namespace {

/// Removes the leading role name, quoted or not, from an aclitem and returns it.
std::string take_acl_name(std::string_view& item) {
    std::string name;
    bool quoted = false;
    while (!item.empty() && (quoted || (item[0] != '=' && item[0] != '/'))) {
        const bool twice = quoted && item.starts_with("\"\"");
        if (item[0] != '"' || twice) name += item[0];
        if (item[0] == '"' && !twice) quoted = !quoted;
        item.remove_prefix(twice ? 2 : 1);
    }
    return name;
}

Result<std::int32_t> acl_role(const std::string& name, EvalContext& context) {
    if (name.empty()) return 0;  // PUBLIC
    return static_cast<std::int32_t>(TRY(context.role_oid(name)));
}

}  // namespace

Result<ParsedAclItem> parse_acl_item_text(std::string_view item, EvalContext& context) {
    ParsedAclItem parsed;
    parsed.grantee = TRY(acl_role(take_acl_name(item), context));
    const std::size_t slash = std::min(item.find('/'), item.size());
    const std::string_view letters = item.substr(0, slash);
    item.remove_prefix(std::min(slash + 1, item.size()));
    parsed.grantor = TRY(acl_role(take_acl_name(item), context));
    for (std::size_t bit = 0; bit < std::size(kAclPrivileges); ++bit) {
        const std::size_t at = letters.find(kAclPrivileges[bit].first);
        if (at == letters.npos) continue;
        parsed.granted |= 1U << bit;
        if (letters.substr(at + 1).starts_with('*')) parsed.grantable |= 1U << bit;
    }
    return parsed;
}

}  // namespace aerolith
