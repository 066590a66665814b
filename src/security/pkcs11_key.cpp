#include "security/pkcs11_key.h"

#include <dlfcn.h>
#define CRYPTOKI_GNU  // otherwise the header defines macros with names such as "value"
#include <p11-kit-1/p11-kit/pkcs11.h>

#include <vector>

#include "common/uri_text.h"
#include "security/digest.h"
#include "security/secure_random.h"

namespace aerolith {
namespace {

struct Pkcs11Uri {
    std::string token, object, module_path, pin_source;
};

Error invalid_pkcs11_uri(std::string_view cause) {
    return error(SqlState::kInvalidParameterValue, "invalid PKCS#11 URI: {}", cause)
        .hint("Use pkcs11:token=LABEL;object=LABEL?module-path=PATH&pin-source=PATH.");
}

Result<Pkcs11Uri> parse_pkcs11_uri(std::string_view text) {
    Pkcs11Uri uri;
    while (!text.empty()) {
        const std::string_view attribute = text.substr(0, text.find_first_of(";?&"));
        text.remove_prefix(std::min(text.size(), attribute.size() + 1));
        std::string_view encoded = attribute;
        const std::string_view name = take_before(encoded, "=");
        const std::optional<std::string> decoded = percent_decoded(encoded);
        if (!decoded) return invalid_pkcs11_uri("malformed percent-encoding");
        const std::string& value = *decoded;
        if (name == "token")
            uri.token = value;
        else if (name == "object")
            uri.object = value;
        else if (name == "module-path")
            uri.module_path = value;
        else if (name == "pin-source")
            uri.pin_source = value.substr(value.starts_with("file:") ? 5 : 0);
        else if (attribute !=
                 "type=secret-key")  // including pin-value: the URI is stored with the data
            return invalid_pkcs11_uri(fmt::format("attribute \"{}\" is not supported", name));
    }
    if (uri.token.empty() || uri.object.empty() || uri.module_path.empty() ||
        uri.pin_source.empty())
        return invalid_pkcs11_uri("a required attribute is missing");
    return uri;
}

/// A wrapped key is a random nonce followed by the AES-GCM ciphertext and tag. The key wrap mechanisms would require the
/// token to import and export the data key as an object.
class Pkcs11Key final : public MasterKey {
  public:
    ~Pkcs11Key() override {
        if (is_initialized_) module_->C_Finalize(nullptr);
    }

    Status open(Pkcs11Uri uri, std::string pin) {
        TRY(load_module(uri.module_path));
        const ck_slot_id_t slot = TRY(find_token(uri.token));
        TRY(check("open a session",
                  module_->C_OpenSession(slot, CKF_SERIAL_SESSION, nullptr, nullptr, &session_)));
        TRY(check("log in", module_->C_Login(session_, CKU_USER, octets(pin), pin.size())));
        return find_key(uri.object);
    }

    Result<std::string> wrap(std::string data_key) override {
        std::string nonce = secure_random_bytes(kNonceSize);
        const std::string sealed = TRY(apply(true, nonce, data_key));
        return nonce + sealed;
    }
    Result<std::string> unwrap(std::string wrapped) override {
        std::string nonce = wrapped.substr(0, kNonceSize);
        return apply(false, nonce, wrapped.erase(0, kNonceSize));
    }

  private:
    static constexpr std::size_t kNonceSize = 12, kTagSize = 16;
    static Status check(std::string_view operation, ck_rv_t code) {
        if (code == CKR_OK) return {};
        return error(
            SqlState::kConfigFileError, "PKCS#11 module could not {}: {}", operation,
            code == CKR_PIN_INCORRECT ? "the PIN is incorrect" : fmt::format("error {:#x}", code));
    }

    /// The module stays loaded, because it may have registered callbacks with OpenSSL.
    Status load_module(const std::string& path) {
        void* library = dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
        void* entry = library ? dlsym(library, "C_GetFunctionList") : nullptr;
        // NOLINTNEXTLINE(concurrency-mt-unsafe): glibc keeps the message per thread
        if (!entry)
            return error(SqlState::kConfigFileError, "could not load PKCS#11 module: {}",
                         dlerror());
        TRY(check("list its functions", reinterpret_cast<CK_C_GetFunctionList>(entry)(&module_)));
        TRY(check("initialize", module_->C_Initialize(nullptr)));
        is_initialized_ = true;
        return {};
    }

    Result<ck_slot_id_t> find_token(const std::string& label) {
        unsigned long count = 0;
        TRY(check("list the tokens", module_->C_GetSlotList(true, nullptr, &count)));
        std::vector<ck_slot_id_t> slots(count);
        TRY(check("list the tokens", module_->C_GetSlotList(true, slots.data(), &count)));
        slots.resize(count);
        for (const ck_slot_id_t slot : slots) {
            ck_token_info token{};
            if (module_->C_GetTokenInfo(slot, &token) != CKR_OK) continue;
            const std::string padded(std::begin(token.label), std::end(token.label));
            if (padded.substr(0, padded.find_last_not_of(' ') + 1) == label) return slot;
        }
        return error(SqlState::kConfigFileError, "PKCS#11 token \"{}\" does not exist", label);
    }

    Status find_key(std::string& label) {
        ck_object_class_t kind = CKO_SECRET_KEY;
        ck_attribute wanted[] = {{CKA_CLASS, &kind, sizeof kind},
                                 {CKA_LABEL, label.data(), label.size()}};
        ck_object_handle_t found[2] = {};
        unsigned long count = 0;
        TRY(check("find the key", module_->C_FindObjectsInit(session_, wanted, std::size(wanted))));
        TRY(check("find the key",
                  module_->C_FindObjects(session_, found, std::size(found), &count)));
        TRY(check("find the key", module_->C_FindObjectsFinal(session_)));
        if (count != 1)
            return error(SqlState::kConfigFileError, "PKCS#11 secret key \"{}\" {}", label,
                         count == 0 ? "does not exist" : "is not unique");
        key_ = found[0];
        return {};
    }

    Result<std::string> apply(bool wraps, std::string& nonce, std::string& from) {
        ck_gcm_params parameters{octets(nonce), nonce.size(), nonce.size() * 8, nullptr, 0,
                                 kTagSize * 8};
        ck_mechanism mechanism{CKM_AES_GCM, &parameters, sizeof parameters};
        std::string to(from.size() + kTagSize, '\0');
        unsigned long size = to.size();
        const auto begin = wraps ? module_->C_EncryptInit : module_->C_DecryptInit;
        const auto run = wraps ? module_->C_Encrypt : module_->C_Decrypt;
        TRY(check("use the key with AES-GCM", begin(session_, &mechanism, key_)));
        TRY(check(wraps ? "wrap a data key" : "unwrap a data key",
                  run(session_, octets(from), from.size(), octets(to), &size)));
        to.resize(size);
        return to;
    }

    ck_function_list* module_ = nullptr;
    bool is_initialized_ = false;
    ck_session_handle_t session_ = 0;
    ck_object_handle_t key_ = 0;
};

}  // namespace

Result<std::unique_ptr<MasterKey>> open_pkcs11_key(std::string_view uri,
                                                   const std::string& data_directory) {
    const Pkcs11Uri parsed = TRY(parse_pkcs11_uri(uri));
    const std::string pin = TRY(read_secret_file(parsed.pin_source, data_directory));
    auto key = std::make_unique<Pkcs11Key>();
    TRY(key->open(parsed, pin));
    return std::unique_ptr<MasterKey>(std::move(key));
}

}  // namespace aerolith
