#include "server/doc/field_cipher.h"
#include <sodium.h>
#include <functional>

namespace aerolith::doc {

namespace {

/// Returns true if it has dealt with the value, including everything inside it.
using FieldVisitor = std::function<Result<bool>(api::Json&, int depth)>;

/// Visits `value` and the values inside it, while `location` tracks their path.
Status walk_fields(api::Json& value, FieldLocation& location, int depth,
                   const FieldVisitor& visit) {
    // Whatever can be stored must be readable, and each sealed value on the path adds a level.
    constexpr int kMaxDepth = kMaxJsonLevels + 100;
    if (depth > kMaxDepth)
        return error(SqlState::kStatementTooComplex,
                     "document \"{}\" is nested too deeply for encryption", location.id);
    if (!location.path.empty() && TRY(visit(value, depth))) return {};
    for (api::Json& item : value.items) TRY(walk_fields(item, location, depth + 1, visit));
    for (JsonMember& member : value.members) {
        const std::size_t parent = location.path.size();
        (location.path += '.') += member.first;
        TRY(walk_fields(member.second, location, depth + 1, visit));
        location.path.resize(parent);
    }
    return {};
}

}  // namespace

Result<FieldCipher> FieldCipher::load(const DocOptions& options) {
    FieldCipher cipher(options);
    if (options.key_file.empty() && options.encrypt.empty()) return cipher;
    cipher.pair_ = TRY(read_key_file(options.key_file));
    for (const std::string& key : options.share) cipher.added_.insert(TRY(parse_public_key(key)));
    for (const std::string& key : options.revoke)
        cipher.removed_.insert(TRY(parse_public_key(key)));
    FieldPublicKey own = cipher.pair_->public_key;
    const FieldPublicKey old = own;
    if (!options.new_key_file.empty()) own = TRY(read_key_file(options.new_key_file)).public_key;
    if (own != old) cipher.removed_.insert(old);
    cipher.added_.insert(own);
    if (cipher.removed_.contains(own))
        return Error(SqlState::kInvalidParameterValue, "cannot revoke your own key")
            .hint("Replace it with --new-key.");
    return cipher;
}

Status FieldCipher::seal(api::Json& document, std::string_view id) const {
    // A field inside another listed field must be sealed first.
    const std::set<std::string, std::greater<>> fields(options_->encrypt.begin(),
                                                       options_->encrypt.end());
    for (const std::string& field : fields) {
        if (field == "_id")
            return Error(SqlState::kInvalidParameterValue, "\"_id\" cannot be encrypted");
        FieldLocation location{id, {}};
        bool is_found = false;
        TRY(walk_fields(document, location, 0, [&](api::Json& value, int) -> Result<bool> {
            if (std::string_view(location.path).substr(1) != field) return false;
            value = TRY(seal_value(value, location, added_));
            is_found = true;
            return true;
        }));
        // A misspelt name would otherwise send the real field in clear text.
        if (!is_found && !options_->allow_missing)
            return error(SqlState::kInvalidParameterValue,
                         "document \"{}\" has no field \"{}\" to encrypt", id, field)
                .hint("Use --allow-missing if the field is optional.");
    }
    return {};
}

Status FieldCipher::open(api::Json& document, std::string_view id) const {
    TRY(open_fields(document, id, false));
    return {};
}

Result<bool> FieldCipher::reseal(api::Json& document, std::string_view id) const {
    return open_fields(document, id, true);
}

Result<bool> FieldCipher::open_fields(api::Json& document, std::string_view id,
                                      bool seals_again) const {
    if (!pair_) return false;
    FieldLocation location{id, {}};
    bool has_opened = false;
    const FieldVisitor visit = [&](api::Json& value, int depth) -> Result<bool> {
        if (!is_sealed_value(value)) return false;
        std::optional<OpenedValue> opened = TRY(open_sealed_value(value, location, *pair_));
        if (!opened) return false;
        has_opened = true;
        value = std::move(opened->value);
        TRY(walk_fields(value, location, depth + 1, visit));
        if (!seals_again) return true;
        opened->recipients.insert(added_.begin(), added_.end());
        for (const FieldPublicKey& key : removed_) opened->recipients.erase(key);
        value = TRY(seal_value(value, location, opened->recipients));
        return true;
    };
    TRY(walk_fields(document, location, 0, visit));
    return has_opened;
}

std::string random_document_id() {
    std::array<unsigned char, 16> bytes{};
    randombytes_buf(bytes.data(), bytes.size());
    return fmt::format("{:02x}", fmt::join(bytes, ""));
}

}  // namespace aerolith::doc
