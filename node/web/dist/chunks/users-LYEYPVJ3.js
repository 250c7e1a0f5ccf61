import{c as r,d as m,e as p,f as t,g as e}from"./chunk-42BJUGKG.js";import"./chunk-IOAYIW5K.js";import"./chunk-VXECGE4H.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
