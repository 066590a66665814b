#pragma once

#include <string>
#include <vector>

#include "session/instance.h"
#include "wire/auth/name_pattern.h"

namespace aerolith {

/// Returns the rows of pg_hba_file_rules from the current contents of `file`, which the server may not have reloaded
/// yet. An invalid line yields a row with `error` set. The rules of `cluster_file`, if there are any, replace those for TCP.
Result<std::vector<AccessRule>> list_access_rules(const std::string& file,
                                                  const std::string& cluster_file);
/// Implements InstanceOptions::parse_cluster_rules. Fails with F0000 if a line is invalid. `is_member` is for the
/// role of `client`.
Result<std::vector<AccessRule>> parse_cluster_rules(std::string_view text,
                                                    const SessionOptions* client,
                                                    const MembershipTest& is_member);

}  // namespace aerolith
