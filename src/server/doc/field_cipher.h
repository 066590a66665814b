#pragma once

#include "server/doc/options.h"
#include "server/doc/sealed_value.h"

namespace aerolith::doc {

/// Applies the encryption options of the command line to documents. Without a key file it changes nothing.
class FieldCipher {
  public:
    /// Reads the key files. `options` must outlive the result.
    static Result<FieldCipher> load(const DocOptions& options);

    bool has_key() const { return pair_.has_value(); }
    /// Seals the fields of --encrypt. Fails if one is missing, unless --allow-missing was given.
    Status seal(api::Json& document, std::string_view id) const;
    /// Decrypts the fields that were sealed for this key, and leaves the others.
    Status open(api::Json& document, std::string_view id) const;
    /// Seals those fields again under new keys, with the changes to their recipients. Returns whether there were any.
    Result<bool> reseal(api::Json& document, std::string_view id) const;

  private:
    explicit FieldCipher(const DocOptions& options) : options_(&options) {}

    Result<bool> open_fields(api::Json& document, std::string_view id, bool seals_again) const;

    const DocOptions* options_;
    std::optional<FieldKeyPair> pair_;
    Recipients added_, removed_;
};

/// Returns a random document id. Encryption needs the id before the server can assign one.
std::string random_document_id();

}  // namespace aerolith::doc
