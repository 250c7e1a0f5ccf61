import{c as r,d as m,e as p,f as t,g as e}from"./chunk-4NGHYPNS.js";import"./chunk-QG3J4JQI.js";import"./chunk-2SKS7CKL.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
