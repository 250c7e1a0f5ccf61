import{c as r,d as m,e as p,f as t,g as e}from"./chunk-4HZESB7B.js";import"./chunk-6VFRPI5F.js";import"./chunk-TLECIGZN.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
