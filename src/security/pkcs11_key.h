#pragma once

#include "security/master_key.h"

namespace aerolith {

/// Logs in to a PKCS#11 token and returns one of its AES keys, which never leaves the token. `uri` is the text after the
/// scheme of an RFC 7512 URI: "token=LABEL;object=LABEL?module-path=PATH&pin-source=PATH". Fails like open_master_key().
/// REQUIRES: no other key of the same module is open.
Result<std::unique_ptr<MasterKey>> open_pkcs11_key(std::string_view uri,
                                                   const std::string& data_directory);

}  // namespace aerolith
