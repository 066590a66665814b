#include "backup/repository.h"

#include <fmt/chrono.h>
#include <zstd.h>

#include <charconv>
#include <cinttypes>

#include "cluster/membership/cluster_version.h"
#include "runtime/disk.h"
#include "security/digest.h"
#include "security/hash.h"
#include "security/secure_random.h"

namespace aerolith {
namespace {

constexpr char kHeadFile[] = "repository";
constexpr std::string_view kHeadPrefix = "AerolithDB backups ";

Error corrupt_file_error(std::string_view file) {
    return error(SqlState::kDataCorrupted, "backup file \"{}\" is corrupt", file);
}

Status check_backup_format(std::uint32_t version, std::string_view subject) {
    return check_format_version(
        version, subject,
        "Restore the backup with the binary that wrote it, dump that server with pg_dumpall, and "
        "restore the dump with psql into this server. Write new backups to an empty location.");
}

/// Checks the format version in the first line of the head file. Returns the bytes after that line.
Result<std::string_view> skip_format_line(std::string_view head) {
    if (!head.starts_with(kHeadPrefix)) return corrupt_file_error(kHeadFile);
    const char* end = head.data() + head.size();
    std::uint32_t version = 0;
    const std::string_view rest(std::from_chars(head.data() + kHeadPrefix.size(), end, version).ptr,
                                end);
    if (version == 0 || !rest.starts_with('\n')) return corrupt_file_error(kHeadFile);
    TRY(check_backup_format(version, "backup repository"));
    return rest.substr(1);
}

bool is_backup_name(std::string_view name) {
    constexpr std::string_view kForm = "00000000T000000.000Z";
    return std::ranges::equal(name, kForm, [](char c, char form) {
        return form == '0' ? c >= '0' && c <= '9' : c == form;
    });
}

Result<std::optional<std::string>> read_passphrase(const std::string& file) {
    if (file.empty()) return std::optional<std::string>();
    std::string passphrase = TRY(system_disk().read_file(file));
    passphrase.resize(std::min(passphrase.find_first_of("\r\n"), passphrase.size()));
    if (passphrase.empty())
        return error(SqlState::kInvalidParameterValue,
                     "the first line of passphrase file \"{}\" is empty", file);
    return std::optional(std::move(passphrase));
}

constexpr const char* kPartialSuffix = "-partial";

std::string window_name(const ArchiveWindow& window) {
    return fmt::format("{:016x}-{:016x}-{:016x}{}", window.timeline, window.from.value,
                       window.to.value, window.is_partial ? kPartialSuffix : "");
}

/// Parses the window from the name of an archive file or piece.
std::optional<ArchiveWindow> window_of(const std::string& name) {
    ArchiveWindow window;
    std::uint64_t timeline = 0;
    // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): 16 hex digits always fit
    const int found = std::sscanf(name.c_str(), "%16" SCNx64 "-%16" SCNx64 "-%16" SCNx64, &timeline,
                                  &window.from.value, &window.to.value);
    window.timeline = static_cast<std::int64_t>(timeline);
    window.is_partial = name.ends_with(kPartialSuffix);
    return found == 3 ? std::optional(window) : std::nullopt;
}

}  // namespace

std::string backup_name(std::int64_t taken_at) {
    return fmt::format("{:%Y%m%dT%H%M%S}.{:03}Z", fmt::gmtime(std::time_t{taken_at / 1'000'000}),
                       taken_at / 1000 % 1000);
}

Result<Repository> Repository::open(std::string_view place, const RepositoryKeys& keys, bool writes,
                                    CancelToken& cancel) {
    Repository repository(TRY(open_object_store(place, cancel)));
    const std::optional<std::string> passphrase = TRY(read_passphrase(keys.passphrase_file));
    TRY(repository.take_key(keys.key_file, writes));
    Result<std::string> head = repository.store_->get(kHeadFile);
    if (head.ok()) {
        const std::string_view rest = TRY(skip_format_line(*head));
        if (rest.size() < sizeof(PublicKey)) return corrupt_file_error(kHeadFile);
        TRY(repository.check_signer(rest.substr(0, sizeof(PublicKey)), writes));
        TRY(repository.unlock(rest.substr(sizeof(PublicKey)), passphrase));
    } else if (head.error().state() != SqlState::kUndefinedFile) {
        return head.take_error();
    } else if (writes && TRY(repository.backups()).empty()) {
        TRY(repository.create(passphrase));
    } else {
        return Error(SqlState::kUndefinedFile, "no backup repository exists at this location")
            .detail(head.error().message())
            .hint("The location is resolved on the node that this session is connected to.");
    }
    return repository;
}

Status Repository::take_key(const std::string& key_file, bool writes) {
    if (key_file.empty()) return {};
    const std::string pem = TRY(system_disk().read_file(key_file));
    signer_ = TRY(public_key_of(pem));
    if (!writes) return {};
    Result<SigningKey> key = SigningKey::from_pem(pem);
    if (!key.ok())
        return error(SqlState::kInvalidPassword,
                     "cannot sign backups: key file \"{}\" contains no private key", key_file);
    key_ = *key;
    return {};
}

Status Repository::check_signer(std::string_view signer, bool writes) {
    PublicKey said;
    std::ranges::copy(signer, said.begin());
    if (said == signer_) return {};
    if (signer_ != PublicKey{})
        return Error(SqlState::kInvalidPassword,
                     said == PublicKey{}
                         ? "a key file was given, but the backups in this repository are not signed"
                         : "the backups in this repository are signed with another key");
    if (writes)
        return Error(SqlState::kInvalidPassword,
                     "a key file is required: the backups in this repository are signed")
            .hint("Add WITH (key_file = '/path/on/the/server').");
    signer_ = said;
    return {};
}

Status Repository::create(const std::optional<std::string>& passphrase) {
    std::string head = fmt::format("{}{}\n", kHeadPrefix, kOldestClusterVersion);
    head.append(signer_.begin(), signer_.end());
    if (passphrase) {
        const std::string salt = secure_random_bytes(SecretBox::kSaltBytes);
        box_ = TRY(SecretBox::derive(*passphrase, salt));
        head += salt + box_->seal({}, kHeadFile);
    }
    return store_->put(kHeadFile, head);
}

Status Repository::unlock(std::string_view head, const std::optional<std::string>& passphrase) {
    if (head.empty() && !passphrase) return {};
    if (head.empty())
        return Error(SqlState::kInvalidPassword,
                     "a passphrase was given, but the backups in this repository are not encrypted")
            .hint("Omit the passphrase, or write encrypted backups to a new location.");
    if (!passphrase)
        return Error(SqlState::kInvalidPassword,
                     "a passphrase is required: the backups in this repository are encrypted")
            .hint("Add WITH (passphrase_file = '/path/on/the/server').");
    if (head.size() < SecretBox::kSaltBytes) return corrupt_file_error(kHeadFile);
    box_ = TRY(SecretBox::derive(*passphrase, head.substr(0, SecretBox::kSaltBytes)));
    if (box_->open(head.substr(SecretBox::kSaltBytes), kHeadFile)) return {};
    return Error(SqlState::kInvalidPassword, "wrong passphrase for this backup repository");
}

Result<std::string> Repository::pack(std::string_view plain, const std::string& file) const {
    constexpr int kLevel = 1;
    std::string packed(ZSTD_compressBound(plain.size()), '\0');
    const std::size_t size =
        ZSTD_compress(packed.data(), packed.size(), plain.data(), plain.size(), kLevel);
    if (ZSTD_isError(size))
        return error(SqlState::kSystemError, "could not compress backup data: {}",
                     ZSTD_getErrorName(size));
    packed.resize(size);
    if (box_) return box_->seal(packed, file);
    return packed;
}

Result<std::string> Repository::unpack(std::string_view packed, const std::string& file) const {
    constexpr unsigned long long kMaxBytes = 4ull << 30;
    const std::optional<std::string> opened = box_ ? box_->open(packed, file) : std::nullopt;
    if (box_ && !opened) return corrupt_file_error(file);
    if (opened) packed = *opened;
    const unsigned long long size = ZSTD_getFrameContentSize(packed.data(), packed.size());
    if (size > kMaxBytes) return corrupt_file_error(file);
    std::string plain(size, '\0');
    if (ZSTD_decompress(plain.data(), plain.size(), packed.data(), packed.size()) != size)
        return corrupt_file_error(file);
    return plain;
}

Status Repository::write_record(const std::string& file, const auto& record) const {
    std::string bytes = TRY(pack(encode_fields(record), file));
    const std::string checksum = sha256(bytes);
    bytes += checksum;
    if (key_) std::ranges::copy(key_->sign(file + checksum), std::back_inserter(bytes));
    return store_->put(file, bytes);
}

Status Repository::read_record(const std::string& file, auto& record) const {
    const std::string bytes = TRY(store_->get(file));
    Ed25519Signature signature;
    const bool is_signed = signer_ != PublicKey{};
    const std::size_t tail = kSha256Bytes + (is_signed ? signature.size() : 0);
    if (bytes.size() < tail) return corrupt_file_error(file);
    const std::string_view packed(bytes.data(), bytes.size() - tail);
    const std::string checksum = sha256(packed);
    if (bytes.compare(packed.size(), kSha256Bytes, checksum) != 0) return corrupt_file_error(file);
    if (is_signed) {
        std::copy(bytes.end() - signature.size(), bytes.end(), signature.begin());
        if (!is_signed_by(signer_, file + checksum, signature))
            return corrupt_file_error(file).detail(
                "The file's signature does not match the repository's signing key.");
    }
    const std::string plain = TRY(unpack(packed, file));
    const Result<std::uint32_t> version = ByteReader(plain).get<std::uint32_t>();
    if (!version.ok()) return corrupt_file_error(file);
    TRY(check_backup_format(*version, fmt::format("backup file \"{}\"", file)));
    FieldReader reader(plain);
    reader(record);
    if (!reader.finish().ok()) return corrupt_file_error(file);
    return {};
}

Result<LayerFile> Repository::write_listed(std::string_view folder, std::string name,
                                           std::string_view plain) const {
    const std::string file = std::string(folder) + name, packed = TRY(pack(plain, file));
    TRY(store_->put(file, packed));
    return LayerFile{std::move(name), sha256(packed), packed.size(), plain.size()};
}

Result<std::string> Repository::read_listed(std::string_view folder,
                                            const LayerFile& listed) const {
    const std::string file = std::string(folder) + listed.file(), bytes = TRY(store_->get(file));
    std::string_view packed = bytes;
    if (const std::size_t at = listed.name.find('@'); at != std::string::npos)
        packed = packed.substr(
            // NOLINTNEXTLINE(bugprone-unchecked-string-to-number-conversion): checksummed below
            std::min<std::size_t>(std::atoll(&listed.name[at + 1]), bytes.size()), listed.bytes);
    if (sha256(packed) != listed.checksum) return corrupt_file_error(file);
    return unpack(packed, file);
}

Result<std::string> Repository::read_cold(const std::string& name) const {
    return unpack(TRY(store_->get("cold/" + name)), "cold/" + name);
}

Status Repository::write_cold(const std::string& name, std::string_view bytes) const {
    return store_->put("cold/" + name, TRY(pack(bytes, "cold/" + name)));
}

Result<std::vector<std::string>> Repository::backups() const {
    std::vector<std::string> names = TRY(store_->list("backups"));
    std::erase_if(names, std::not_fn(is_backup_name));
    return names;
}

Result<Manifest> Repository::read_manifest(std::string name) const {
    const std::vector<std::string> names = TRY(backups());
    if (names.empty())
        return Error(SqlState::kUndefinedObject, "the repository contains no completed backup");
    if (name.empty()) name = names.back();
    if (!std::ranges::binary_search(names, name))
        return error(SqlState::kUndefinedObject, "backup \"{}\" does not exist", name)
            .hint("Use SHOW BACKUPS IN to list the available backups.");
    Manifest manifest;
    TRY(read_record("backups/" + name, manifest));
    if (manifest.name != name) return corrupt_file_error("backups/" + name);
    return manifest;
}

Status Repository::write_manifest(const Manifest& manifest) const {
    return write_record("backups/" + manifest.name, manifest);
}

Status Repository::remove_manifest(const std::string& name) const {
    return store_->remove("backups/" + name);
}

Result<std::vector<std::string>> Repository::layers() const {
    std::vector<std::string> names = TRY(store_->list("layers"));
    std::erase_if(names, [](std::string_view name) {
        return !is_backup_name(name.substr(0, name.find('-')));
    });
    return names;
}

Result<LayerFile> Repository::write_layer(std::string name, std::string_view layer) const {
    return write_listed("layers/", std::move(name), layer);
}

Result<LayerFile> Repository::add_layer(LayerBundle& bundle, std::string_view layer) const {
    const std::string packed = TRY(pack(layer, "layers/" + bundle.name));
    const std::string name = fmt::format("{}@{}", bundle.name, bundle.bytes.size());
    bundle.bytes += packed;
    return LayerFile{name, sha256(packed), packed.size(), layer.size()};
}

Result<LayeredRows> Repository::read_part(const BackupPart& part) const {
    LayeredRows rows;
    std::string file;
    for (const LayerFile& layer : part.layers) {
        file = "layers/" + layer.file();
        if (!rows.add(TRY(read_listed("layers/", layer))).ok()) return corrupt_file_error(file);
    }
    const auto& entries = rows.entries();
    if (entries.size() > part.entries ||
        (!entries.empty() &&
         !(part.span.contains(entries.front().key) && part.span.contains(entries.back().key))))
        return corrupt_file_error(file);
    return rows;
}

Result<std::vector<ArchiveWindow>> Repository::windows(bool are_partial) const {
    std::vector<ArchiveWindow> windows;
    for (const std::string& name : TRY(store_->list("archive")))
        if (const auto window = window_of(name);
            window && window_name(*window) == name && window->is_partial == are_partial)
            windows.push_back(*window);
    return windows;
}

Result<ArchiveFile> Repository::read_archive(const ArchiveWindow& window) const {
    const std::string file = "archive/" + window_name(window);
    ArchiveFile read;
    TRY(read_record(file, read));
    if (read.window != window) return corrupt_file_error(file);
    return read;
}

Status Repository::write_archive(const ArchiveFile& file) const {
    return write_record("archive/" + window_name(file.window), file);
}

/// The name has a random suffix, because two nodes may write the same window.
Result<LayerFile> Repository::write_piece(const ArchiveWindow& window,
                                          std::string_view versions) const {
    return write_listed("archive/", window_name(window) + "." + to_hex(secure_random_bytes(8)),
                        versions);
}

Result<std::string> Repository::read_piece(const LayerFile& piece) const {
    return read_listed("archive/", piece);
}

Status Repository::remove_archive(Timestamp last, CancelToken& cancel) const {
    for (const std::string& name : TRY(store_->list("archive"))) {
        TRY(cancel.check());
        if (const auto window = window_of(name); window && window->to <= last)
            TRY(store_->remove("archive/" + name));
    }
    return {};
}

}  // namespace aerolith
