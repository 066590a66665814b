#include "catalog/api_tokens.h"

#include <sstream>

namespace aerolith {

constexpr std::string_view kApiTokensEntry = "aerolith.api_tokens=";

std::vector<ApiToken> api_tokens_of(const RoleDescriptor& role) {
    std::vector<ApiToken> tokens;
    if (role.settings.empty() || role.settings.front().database != kInvalidOid) return tokens;
    for (const std::string& entry : role.settings.front().settings) {
        if (!entry.starts_with(kApiTokensEntry)) continue;
        std::istringstream list(entry.substr(kApiTokensEntry.size()));
        for (ApiToken token;
             list >> token.name >> token.hash >> token.created_at >> token.expires_at;)
            tokens.push_back(token);
    }
    return tokens;
}

void set_api_tokens(RoleDescriptor& role, std::span<const ApiToken> tokens) {
    if (role.settings.empty() || role.settings.front().database != kInvalidOid)
        role.settings.emplace(role.settings.begin());
    std::vector<std::string>& entries = role.settings.front().settings;
    std::erase_if(entries,
                  [](const std::string& entry) { return entry.starts_with(kApiTokensEntry); });
    std::string entry;
    for (const ApiToken& token : tokens)
        entry += fmt::format("{}{} {} {} {}", entry.empty() ? kApiTokensEntry : " ", token.name,
                             token.hash, token.created_at, token.expires_at);
    if (!entry.empty()) entries.push_back(std::move(entry));
    if (entries.empty()) role.settings.erase(role.settings.begin());
}

}  // namespace aerolith
