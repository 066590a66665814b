#include "storage/encryption/file_image.h"

#include "common/bytes.h"
#include "security/secure_random.h"

namespace aerolith {
namespace {

constexpr std::string_view kImageMagic = "\211AEROLITH-AES-1\n";
constexpr std::size_t kImageSaltOffset = kImageMagic.size() + 8, kImageSaltBytes = 32;
constexpr std::size_t kImageCheckOffset = kImageSaltOffset + kImageSaltBytes;

}  // namespace

Result<FileImage> FileImage::open(std::shared_ptr<File> raw, const DataKeys& keys,
                                  const std::string& path) {
    FileImage image(std::move(raw));
    std::string header(kImageCheckOffset + 32, '\0');
    const std::size_t size = TRY(image.raw_->pread(header.data(), header.size(), 0));
    if (size < header.size()) return image;
    const std::string salt = header.substr(kImageSaltOffset, kImageSaltBytes);
    if (!header.starts_with(kImageMagic)) {
        // Plaintext cannot contain a valid check value. The key ID may be damaged too.
        for (const auto& [id, key] : keys)
            if (header.ends_with(FileCipher(key, salt).check_value()))
                return error(SqlState::kDataCorrupted,
                             "the header of encrypted file \"{}\" is corrupt", path);
        return image;
    }
    image.key_id_ = load_little<std::uint64_t>(header.data() + kImageMagic.size());
    if (const auto key = keys.find(image.key_id_); key != keys.end()) {
        image.cipher_.emplace(key->second, salt);
        if (header.ends_with(image.cipher_->check_value())) return image;
    }
    return error(SqlState::kDataCorrupted,
                 "file \"{}\" is encrypted with a data key that is not in the keyring", path)
        .detail(
            "The file \"keyring\" is missing, outdated or from another node, or the encrypted file "
            "is corrupt.");
}

Result<FileImage> FileImage::create(std::shared_ptr<File> raw, const DataKeys& keys) {
    FileImage image(std::move(raw));
    const std::string salt = secure_random_bytes(kImageSaltBytes);
    image.key_id_ = keys.rbegin()->first;
    image.cipher_.emplace(keys.rbegin()->second, salt);
    std::string header(kImageMagic);
    append_little(header, image.key_id_);
    header.append(salt).append(image.cipher_->check_value()).resize(kHeaderBytes);
    TRY(image.raw_->pwrite(header, 0));
    return image;
}

Result<std::uint64_t> FileImage::size() const {
    const std::uint64_t stored = TRY(raw_->size());
    return stored - std::min(stored, raw_offset(0));
}

Result<std::size_t> FileImage::read(char* to, std::size_t size, std::uint64_t offset) const {
    const std::size_t got = TRY(raw_->pread(to, size, raw_offset(offset)));
    if (cipher_) cipher_->apply({to, got}, offset, to);
    return got;
}

Status FileImage::write(std::string_view bytes, std::size_t used, std::uint64_t offset) const {
    if (!cipher_) return raw_->pwrite(bytes, offset);
    constexpr std::size_t kChunk = 256u << 10;
    const auto buffer = std::make_unique_for_overwrite<char[]>(std::min(bytes.size(), kChunk));
    for (std::size_t done = 0; done < bytes.size(); done += kChunk) {
        const std::size_t size = std::min(bytes.size() - done, kChunk);
        const std::size_t content = std::min(size, used - std::min(used, done));
        cipher_->apply(bytes.substr(done, content), offset + done, buffer.get());
        std::fill_n(buffer.get() + content, size - content, '\0');
        TRY(raw_->pwrite({buffer.get(), size}, raw_offset(offset + done)));
    }
    return {};
}

}  // namespace aerolith
