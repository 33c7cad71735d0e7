//! The directives of nginx: where they are allowed, and how many arguments they take (`src/core/ngx_conf_file.c`,
//! `ngx_conf_handler`).

use crate::nginx::Directive;

/// The directives with a block.
const BLOCKS: &str = "events geo http if limit_except location map server split_clients stream types upstream";
/// Those with exactly one argument, which a block can have only once.
const SINGLE: &str = "alias autoindex client_body_timeout client_max_body_size daemon default_type gzip pid proxy_connect_timeout \
    proxy_http_version proxy_pass proxy_read_timeout root sendfile server_tokens tcp_nodelay tcp_nopush \
    worker_connections worker_processes";
/// Those that need no argument.
const BARE: &str = "break internal ip_hash least_conn random stub_status";
const OTHERS: &str = "absolute_redirect accept_mutex access_log add_header add_trailer aio allow auth_basic auth_basic_user_file \
    auth_request auth_request_set autoindex_exact_size autoindex_format autoindex_localtime charset \
    chunked_transfer_encoding client_body_buffer_size client_body_temp_path client_header_buffer_size \
    client_header_timeout deny directio disable_symlinks env error_log error_page etag expires fastcgi_buffer_size \
    fastcgi_buffers fastcgi_connect_timeout fastcgi_index fastcgi_intercept_errors fastcgi_param fastcgi_pass \
    fastcgi_read_timeout fastcgi_send_timeout fastcgi_split_path_info fastcgi_temp_path grpc_pass grpc_read_timeout \
    grpc_set_header gunzip gzip_buffers gzip_comp_level gzip_disable gzip_http_version gzip_min_length gzip_proxied \
    gzip_static gzip_types gzip_vary hash http2 if_modified_since ignore_invalid_headers include index keepalive \
    keepalive_requests keepalive_time keepalive_timeout large_client_header_buffers limit_conn limit_conn_status \
    limit_conn_zone limit_rate limit_req limit_req_status limit_req_zone lingering_close listen load_module \
    log_format log_not_found map_hash_bucket_size map_hash_max_size master_process merge_slashes mirror multi_accept \
    open_file_cache open_file_cache_errors open_file_cache_min_uses open_file_cache_valid pcre_jit port_in_redirect \
    proxy_buffer_size proxy_buffering proxy_buffers proxy_busy_buffers_size proxy_cache proxy_cache_bypass \
    proxy_cache_key proxy_cache_lock proxy_cache_path proxy_cache_use_stale proxy_cache_valid proxy_cookie_domain \
    proxy_cookie_path proxy_headers_hash_bucket_size proxy_headers_hash_max_size proxy_hide_header \
    proxy_ignore_headers proxy_intercept_errors proxy_max_temp_file_size proxy_next_upstream \
    proxy_next_upstream_timeout proxy_next_upstream_tries proxy_no_cache proxy_pass_header proxy_pass_request_body \
    proxy_pass_request_headers proxy_redirect proxy_request_buffering proxy_send_timeout proxy_set_header \
    proxy_socket_keepalive proxy_ssl_certificate proxy_ssl_certificate_key proxy_ssl_name proxy_ssl_protocols \
    proxy_ssl_server_name proxy_ssl_trusted_certificate proxy_ssl_verify proxy_temp_path proxy_timeout \
    real_ip_header real_ip_recursive recursive_error_pages reset_timedout_connection resolver resolver_timeout \
    return rewrite rewrite_log satisfy scgi_param scgi_temp_path send_timeout sendfile_max_chunk server_name \
    server_name_in_redirect server_names_hash_bucket_size server_names_hash_max_size set set_real_ip_from ssi \
    ssl_buffer_size ssl_certificate ssl_certificate_key ssl_ciphers ssl_client_certificate ssl_dhparam \
    ssl_ecdh_curve ssl_password_file ssl_prefer_server_ciphers ssl_preread ssl_protocols ssl_reject_handshake \
    ssl_session_cache ssl_session_tickets ssl_session_timeout ssl_stapling ssl_stapling_verify \
    ssl_trusted_certificate ssl_verify_client ssl_verify_depth sub_filter sub_filter_once sub_filter_types \
    thread_pool try_files types_hash_bucket_size types_hash_max_size underscores_in_headers use user uwsgi_param \
    uwsgi_pass uwsgi_temp_path valid_referers variables_hash_bucket_size variables_hash_max_size worker_cpu_affinity \
    worker_rlimit_nofile worker_shutdown_timeout zone";
/// The least and the most arguments of directives whose semicolon is often forgotten.
const COUNTS: [(&str, usize, usize); 7] = [
    ("events http server stream types", 0, 0),
    ("allow deny include ssl_certificate ssl_certificate_key upstream", 1, 1),
    ("keepalive_timeout location return user", 1, 2),
    ("map proxy_set_header set", 2, 2),
    ("add_header rewrite", 2, 3),
    ("error_page log_format try_files", 2, usize::MAX),
    (BARE, 0, 2),
];
/// The blocks in which directives are allowed. All others are allowed in `http` and the blocks inside it.
const PLACES: [(&str, &str); 9] = [
    (
        "daemon env events http load_module master_process pcre_jit pid stream thread_pool user worker_cpu_affinity \
         worker_processes worker_rlimit_nofile worker_shutdown_timeout",
        "main",
    ),
    ("accept_mutex multi_accept use worker_connections", "events"),
    ("geo limit_conn_zone limit_req_zone log_format map proxy_cache_path server split_clients upstream", "http"),
    ("listen server_name", "server"),
    ("if location try_files", "server location"),
    ("break return rewrite set", "server location if"),
    ("alias fastcgi_pass grpc_pass limit_except proxy_pass uwsgi_pass", "location if limit_except"),
    ("error_log", "main http server location"),
    ("include", "main events http server location"),
];

fn is_in(list: &str, name: &str) -> bool {
    list.split_ascii_whitespace().any(|known| known == name)
}

/// The mistake in a directive that follows `earlier` ones in a block with the name `place`.
pub(crate) fn mistake(one: &Directive, has_block: bool, place: &str, earlier: &[Directive]) -> Option<String> {
    let Directive { name, args, .. } = one;
    if ![BLOCKS, SINGLE, BARE, OTHERS].iter().any(|list| is_in(list, name)) {
        return Some(format!("unknown directive \"{name}\""));
    }
    let places = PLACES.iter().find(|(names, _)| is_in(names, name));
    let places = places.map_or("http server location if limit_except", |(_, places)| places);
    if place != "stream" && !is_in(places, place) {
        return Some(format!("\"{name}\" directive is not allowed here"));
    }
    if has_block != is_in(BLOCKS, name) {
        let lack = if has_block { "is not terminated by \";\"" } else { "has no opening \"{\"" };
        return Some(format!("directive \"{name}\" {lack}"));
    }
    let is_single = is_in(SINGLE, name);
    let usual = ("", 1, if is_single { 1 } else { usize::MAX });
    let (_, least, most) = COUNTS.into_iter().find(|(names, ..)| is_in(names, name)).unwrap_or(usual);
    if !(least..=most).contains(&args.len()) {
        return Some(format!("invalid number of arguments in \"{name}\" directive"));
    }
    let mut twins = earlier.iter().filter(|other| other.name == *name);
    let last = args.last().map_or("", String::as_str);
    match name.as_str() {
        _ if (is_single || name == "http" || name == "events") && twins.next().is_some() => {
            Some(format!("\"{name}\" directive is duplicate"))
        }
        "location" if !args[0].starts_with('~') && twins.any(|other| other.args == *args) => {
            Some(format!("duplicate location \"{last}\""))
        }
        "listen" => {
            let known = "bind default default_server deferred http2 proxy_protocol quic reuseport ssl udp";
            let wrong = args[1..].iter().find(|word| !word.contains('=') && !is_in(known, word))?;
            Some(format!("invalid parameter \"{wrong}\""))
        }
        "proxy_pass" if place != "stream" && !["http://", "https://", "$"].iter().any(|it| last.starts_with(it)) => {
            Some("invalid URL prefix".to_owned())
        }
        _ => None,
    }
}
