import{c as r,d as m,e as p,f as t,g as e}from"./chunk-AHWQTTEK.js";import"./chunk-ZW3U3VGS.js";import"./chunk-IJB4K3DH.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
