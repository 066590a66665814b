#pragma once

#include <map>

#include "extensions/pgcrypto/pgp_format.h"

namespace aerolith::pgcrypto {

/// The parameters of a message. Algorithms have their OpenPGP IDs.
struct PgpParameters {
    std::uint32_t cipher = 7, s2k_mode = StringToKey::kIterated, s2k_digest = 2;
    std::uint32_t s2k_count = 0;   ///< 0 selects a random count
    std::uint32_t s2k_cipher = 0;  ///< 0 selects `cipher`
    std::uint32_t session_key = 0, disable_mdc = 0, compression = 0, compression_level = 6;
    std::uint32_t unicode = 0, convert_crlf = 0, debug = 0;
};

/// The options argument of the PGP functions (PostgreSQL manual, F.28.3.8).
struct PgpOptions : PgpParameters {
    /// Parses `name=value, ...`. Fails with 39000.
    static Result<PgpOptions> parse(std::string_view text);
    /// Sends a notice for each option expect-NAME that differs from the parameters of a decrypted message.
    void report_unexpected(const PgpParameters& found, EvalContext& context) const;

    std::map<std::string_view, std::uint32_t> expected;
};

}  // namespace aerolith::pgcrypto
