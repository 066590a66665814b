#include "wire/auth/ident_maps.h"

#include "runtime/disk.h"

namespace aerolith {
namespace {

Result<bool> mapping_allows(const IdentMapping& mapping, std::string_view system_user,
                            std::string_view role, const MembershipTest& is_member) {
    std::optional<std::string_view> captured;
    if (!TRY(mapping.system_user.matches(system_user, &captured))) return false;
    std::string name = mapping.role.word().text;
    const std::size_t reference = name.find("\\1");
    if (reference == name.npos || !mapping.system_user.is_regex() || mapping.role.is_regex() ||
        mapping.role.is_group())
        return mapping.role.matches_role(role, is_member);
    // The result is only a name: a system user must not turn it into `all`, a group or a regular expression.
    return captured && name.replace(reference, 2, *captured) == role;
}

}  // namespace

Result<IdentMapping> IdentMapping::parse(const AuthLine& line) {
    if (!line.error.empty()) return invalid_auth_line("{}", line.error);
    const std::vector<AuthField>& fields = line.fields;
    if (fields.size() < 3 || std::ranges::any_of(fields, &AuthField::empty))
        return invalid_auth_line("missing entry at end of line");
    if (fields.size() > 3 || fields[0].size() + fields[1].size() + fields[2].size() > 3)
        return invalid_auth_line("multiple values in ident field");
    IdentMapping mapping{fields[0][0].text};
    mapping.system_user = TRY(NamePattern::of(fields[1][0]));
    mapping.role = TRY(NamePattern::of(fields[2][0]));
    return mapping;
}

Result<IdentMaps> IdentMaps::parse(const std::vector<AuthLine>& lines) {
    IdentMaps maps;
    for (const AuthLine& line : lines) {
        Result<IdentMapping> mapping = IdentMapping::parse(line);
        if (!mapping.ok()) return line.locate(mapping.take_error());
        maps.mappings_.push_back(std::move(*mapping));
    }
    return maps;
}

Result<bool> IdentMaps::allows(std::string_view map, std::string_view system_user,
                               std::string_view role, const MembershipTest& is_member) const {
    if (system_user.empty()) return false;
    if (map.empty()) return system_user == role;
    for (const IdentMapping& mapping : mappings_)
        if (mapping.map == map && TRY(mapping_allows(mapping, system_user, role, is_member)))
            return true;
    return false;
}

Result<std::vector<AuthLine>> read_ident_file(const std::string& file) {
    if (file.empty() || !TRY(system_disk().exists(file))) return std::vector<AuthLine>();
    return read_auth_file(file);
}

}  // namespace aerolith
