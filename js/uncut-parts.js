// Takes the place of fetch-parts.js on the local site, whose modules still contain their parts (xtask/src/build/modules.rs).

export const prefetch = async () => [];
export const fetchAll = async () => [];
export const filesOf = () => [];
