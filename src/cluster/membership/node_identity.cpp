#include "cluster/membership/node_identity.h"

#include <charconv>
#include <sstream>

#include "cluster/membership/cluster_version.h"
#include "security/cluster_certificate.h"

namespace aerolith {

namespace {

Result<RaftNode> parse_node_number(std::string_view text) {
    RaftNode node = 0;
    auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), node);
    if (failure != std::errc() || end != text.data() + text.size() || node == 0)
        return error(SqlState::kConfigFileError, "invalid node number \"{}\"", text);
    return node;
}

Result<ReplicationMode> parse_mode(std::string_view name) {
    if (const std::optional<ReplicationMode> mode = replication_mode_of(name)) return *mode;
    return error(SqlState::kConfigFileError, "unrecognized replication mode \"{}\"", name);
}

Status read_setting(std::istringstream& line, const std::string& name,
                    NodeConfiguration& configuration) {
    std::string value;
    line >> value;
    if (name == "cluster") {
        TRY(check_cluster_name(value));
        configuration.cluster = value;
    } else if (name == "node") {
        configuration.node = TRY(parse_node_number(value));
    } else if (name == "founder") {
        if (value != "yes" && value != "no")
            return error(SqlState::kConfigFileError,
                         "setting \"founder\" must be yes or no, not \"{}\"", value);
        configuration.founder = value == "yes";
    } else if (name == "replication") {
        configuration.replication = {TRY(parse_mode(value))};
        if (line >> configuration.replication.changes >> value)
            configuration.replication.first = TRY(parse_mode(value));
        line.clear();
    } else if (name == "label") {
        for (const auto& [label, text] : TRY(parse_labels(value)))
            TRY(add_label(configuration.labels, label, text));
    } else if (name == "version") {
        std::uint32_t& version = configuration.version.emplace();
        const char* end = value.data() + value.size();
        if (std::from_chars(value.data(), end, version).ptr != end ||
            version < kOldestClusterVersion || version > newest_cluster_version())
            return error(SqlState::kConfigFileError, "unsupported initial cluster version \"{}\"",
                         value);
    } else if (name == "listen") {
        configuration.listen = TRY(parse_node_address(value));
    } else if (name == "bind") {
        configuration.bind = TRY(parse_node_address(value));
    } else if (name == "join") {
        configuration.join.push_back(TRY(parse_node_address(value)));
    } else if (name == "peer") {
        RaftNode node = TRY(parse_node_number(value));
        line >> value;
        if (!configuration.peers.emplace(node, TRY(parse_node_address(value))).second)
            return error(SqlState::kConfigFileError, "peer {} is specified more than once", node);
    } else {
        return error(SqlState::kConfigFileError, "unknown setting \"{}\"", name);
    }
    if (line >> value)
        return error(SqlState::kConfigFileError, "unexpected \"{}\" after the value", value);
    return {};
}

Status check_complete(const NodeConfiguration& configuration) {
    for (auto [missing, name] : {std::pair(configuration.cluster.empty(), "cluster"),
                                 std::pair(configuration.node == 0, "node"),
                                 std::pair(configuration.listen.host.empty(), "listen")})
        if (missing)
            return error(SqlState::kConfigFileError, "the setting \"{}\" is missing", name);
    if (configuration.peers.contains(configuration.node))
        return error(SqlState::kConfigFileError, "node {} is listed as its own peer",
                     configuration.node);
    return {};
}

std::string to_string(const Replication& replication) {
    const std::string now = signed_name(replication);
    return replication.changes == 0 ? now : fmt::format("{} {}", now, name_of(replication.first));
}

}  // namespace

std::string encode_node_configuration(const NodeConfiguration& configuration) {
    std::string text =
        fmt::format("cluster {}\nnode {}\n{}replication {}\nlisten {}\n", configuration.cluster,
                    configuration.node, configuration.founder ? "founder yes\n" : "",
                    to_string(configuration.replication), to_string(configuration.listen));
    if (configuration.bind) text += fmt::format("bind {}\n", to_string(*configuration.bind));
    for (const NodeAddress& address : configuration.join)
        text += fmt::format("join {}\n", to_string(address));
    if (configuration.version) text += fmt::format("version {}\n", *configuration.version);
    for (const auto& [name, value] : configuration.labels)
        text += fmt::format("label {}={}\n", name, value);
    for (const auto& [node, address] : configuration.peers)
        text += fmt::format("peer {} {}\n", node, to_string(address));
    return text;
}

Result<NodeConfiguration> decode_node_configuration(std::string_view text) {
    NodeConfiguration configuration;
    std::istringstream lines{std::string(text)};
    int number = 0;
    for (std::string content; std::getline(lines, content);) {
        ++number;
        std::istringstream line(content.substr(0, content.find('#')));
        std::string name;
        if (!(line >> name)) continue;
        Status read = read_setting(line, name, configuration);
        if (!read.ok())
            return error(SqlState::kConfigFileError, "line {}: {}", number, read.error().message());
    }
    TRY(check_complete(configuration));
    return configuration;
}

Result<NodeConfiguration> NodeIdentity::read(Disk& disk) const {
    std::string text = TRY(disk.read_file(configuration_file()));
    auto configuration = decode_node_configuration(text);
    if (configuration.ok()) return configuration;
    return error(SqlState::kConfigFileError, "could not read \"{}\": {}", configuration_file(),
                 configuration.error().message());
}

Status NodeIdentity::write(Disk& disk, const NodeConfiguration& configuration) const {
    TRY(disk.create_directories(directory_));
    TRY(disk.replace_file(configuration_file(), encode_node_configuration(configuration)));
    return disk.sync_directory(directory_);
}

}  // namespace aerolith
