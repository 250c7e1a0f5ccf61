import{c as r,d as m,e as p,f as t,g as e}from"./chunk-VMYN3NTE.js";import"./chunk-6Y5AELCI.js";import"./chunk-S36ZYSVY.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
